// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package doctor implements "ferrite doctor" and "support-bundle", which examine a conductor and its host.
package doctor
