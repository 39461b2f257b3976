// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package node implements "ferrite node": it shows, enrolls and changes nodes.
package node
