// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ops holds Ferrite's own operations on nodes, and the checks that they share with Ironic's requests.
//
// An operation is a typed function with its policy, audit and dry run. Handlers and jobs call it, and it knows nothing of HTTP. The rules
// get one message for each node, and commit all of it or nothing.
//
// # Usage
//
//	answer, err := ops.Deploy(ctx, caller, ops.Installation{Node: uuid, Request: q})
//
// # Concurrency and failure
//
// A Site is shared by all requests. A Caller belongs to one request and its goroutine. A refusal is a *node.Error, and changes no record.
package ops
