// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package reread reads a machine's BIOS settings again at little cost, and finds out whether a reading has any news.
//
// It commits nothing, and has no state.
package reread
