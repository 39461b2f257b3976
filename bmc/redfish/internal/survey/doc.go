// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package survey reads a machine's identity, inventory, firmware and sensors from its BMC's resources, of which any may be missing or fail.
//
// It only reads. What cannot be read becomes a line in the result; only a BMC that has stopped answering is an error.
package survey
