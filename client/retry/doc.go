// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package retry repeats the calls of package client that an outage has stopped, for the command and the provider.
//
// A Loop may be used from any goroutine. If it gives up after a call with an unknown outcome, it returns that call's error, because
// a later "nothing was done" does not cover the earlier call.
package retry
