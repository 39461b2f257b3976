// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package confined opens files that users name, but only below folders that the operator allows.
//
// # Usage
//
//	f, info, err := confined.Open("/srv/images/debian.raw", []string{"/srv/images"})
//
// # Concurrency
//
// The package has no state.
//
// # Failure
//
// A path or symbolic link that leaves the folders is refused, and so is anything but a regular file.
package confined
