// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package flow keeps deployments and other flows from crowding out the rest: it limits how many begin, and how many of their messages
// are decided at once. It is safe for concurrent use.
//
// # Design
//
// A thousand deployments can make a thousand actors runnable at once, and Go's scheduler has no priorities. So a few slots for each core
// limit the commits that flows have in flight. A slot expires, so that a slow disk or a stuck actor cannot stop the others. A low limit on
// deployments would waste the time in which they wait, and the right rate would depend on the host.
package flow
