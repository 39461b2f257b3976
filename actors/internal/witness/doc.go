// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package witness asks BMCs which machines they have, and brings the answers to the rules (I1, I2).
//
// The power sync calls Ask, which works in the background. A driver that meets another machine calls Reconsider, and waits.
//
// # Concurrency
//
// A Witness may be used from any goroutine. It has at most one question in the background for each node.
//
// # Failure
//
// A question that finds no room, or gets no answer, is dropped: the node's next reading asks it again. Meanwhile the driver sends nothing
// to a machine that contradicts the record.
package witness
