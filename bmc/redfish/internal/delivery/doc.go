// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package delivery decides how a firmware image gets to a BMC, and writes that request: SimpleUpdate, a multipart push or HttpPushUri.
//
// Choose is pure, and the vendors' differences are the rows of one table. The driver reads the BMC before, and sends the request.
package delivery
