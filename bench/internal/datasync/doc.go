// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package datasync flushes a file as the log does, so that a bench can time the disk alone.
package datasync
