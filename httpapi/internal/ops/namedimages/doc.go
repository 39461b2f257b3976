// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package namedimages keeps the site's catalog of disk images in the log.
//
// The catalog is one setting. It holds no secrets. Each change is a
// compare-and-set, so any conductor may make one. Pin resolves the name in a job's request. Refusals are *node.Error.
package namedimages
