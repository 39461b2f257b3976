// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package job implements "ferrite job": it shows, cancels and retries bulk jobs.
package job
