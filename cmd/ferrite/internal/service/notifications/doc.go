// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package notifications implements "ferrite notifications": it follows and replays notifications.
package notifications
