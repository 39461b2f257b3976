// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package flow keeps deployments and other flows from crowding out the rest: it limits how many begin, and how many of their messages
// are decided at once. It is safe for concurrent use.
package flow
