// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ops holds the operations on nodes that requests and jobs share, with their checks.
//
// An operation is a typed function with its quota, audit and dry run, and it reads no HTTP request. A handler or a job applies the rule of the
// route, and the operation those that depend on its arguments.
//
// # Commits
//
// Each of these is one message, of which the rules commit all or nothing:
//
//   - the start of a deployment or a rebuild, with its changes to the node;
//   - the creation of a node with its port groups, ports, volume connectors and volume targets, if they fit into one log entry;
//   - the start of an adoption, with its instance and protection.
//
// Every other write of [Enroll] and [TakeOver] is a commit of its own. F6 lists them.
//
// # Usage
//
//	answer, err := caller.Install(ctx, ops.Installation{Node: uuid, Request: q})
//
// # Concurrency and failure
//
// A Site is shared by all requests. A Caller belongs to one request and its goroutine. A refusal is a *node.Error.
// A refused message changes no record, but the earlier commits of [Enroll] and [TakeOver] stay. The same request finishes the work.
package ops
