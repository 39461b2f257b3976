// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package oslo reads and evaluates rules in the language of oslo.policy.
//
// A part of a rule that cannot be evaluated never helps a caller: it counts as false, and below a "not" as true. So no rule allows
// more here than it does in oslo.policy. The package does no IO, and a linked Set is safe for concurrent use.
package oslo
