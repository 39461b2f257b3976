// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package install reads the options of a deployment, finds the format and checksum of its image, starts it on a node, and reports where to
// connect.
package install
