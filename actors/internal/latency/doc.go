// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package latency keeps histograms of BMC request times by protocol, vendor, operation and result. It is safe for concurrent use.
package latency
