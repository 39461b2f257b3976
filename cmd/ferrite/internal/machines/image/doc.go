// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package image is "ferrite image": it gives names to the disk images that nodes are deployed from.
package image
