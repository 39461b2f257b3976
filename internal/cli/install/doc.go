// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package install finds the format and checksum of a disk image, and starts the deployment of a node from it.
package install
