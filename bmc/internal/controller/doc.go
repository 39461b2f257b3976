// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package controller decides which requests a Redfish BMC gets at once, and makes the others wait in order.
//
// A BMC with one system gets two. One with several gets more, of which hanging systems can hold only a few, and the
// wait for it stops the caller's queuetime.Clock while it answers (S9). A Queue may be used from any goroutine.
//
// A command that finds no place takes that of a reading (S29). A place of its own would not do: a BMC that takes one request at a time
// has none to spare, and a third request with a wrong password could lock the account.
package controller
