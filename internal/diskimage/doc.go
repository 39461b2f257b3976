// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package diskimage recognizes a partitioned disk by its first bytes, and names what people mistake for one.
//
// Describe takes the raw bytes of a disk, so its caller unpacks or converts an image first. It does no IO, is safe for concurrent use,
// and cannot fail: what the bytes do not show stays unknown.
package diskimage
