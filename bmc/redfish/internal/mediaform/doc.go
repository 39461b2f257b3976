// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package mediaform chooses the properties of a request for virtual media, and changes them as the BMC's refusals ask.
//
// It sends nothing. A Form belongs to one request, and makes each change at most once, so the tries always end.
package mediaform
