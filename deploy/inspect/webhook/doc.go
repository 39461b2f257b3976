// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package webhook makes the HTTP request of an inspection rule's api-call action.
//
// Call may be used from any goroutine. A takeover can repeat a call, so receivers get it at least once. Errors name neither the URL
// nor the headers, which may come from a sensitive rule.
package webhook
