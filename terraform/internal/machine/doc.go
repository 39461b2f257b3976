// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package machine reserves, deploys, rebuilds and releases one machine through an API that may lose answers.
//
// An instance is known by the UUID of its allocation, which ends with every undeploy. Each request to a node carries
// the version in which it had that allocation, so none can reach a later tenant.
//
// All methods may run concurrently, for different instances. Decisions follow the codes of errors.
package machine
