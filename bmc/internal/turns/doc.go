// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package turns orders the calls that wait for a device, so that a reboot is finished before later ones cut more power.
//
// A driver marks the context of a node's call with [For]. A [Queue] is safe for concurrent use, and a wait in it ends
// with its context.
package turns
