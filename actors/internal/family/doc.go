// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package family knows which nodes are parents and children, what that means for their power, and what one of them may learn of
// another. It changes no node. It is safe for concurrent use.
package family
