// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package console implements "ferrite console": it opens, replays and searches serial consoles.
package console
