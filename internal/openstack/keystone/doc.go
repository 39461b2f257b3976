// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package keystone finds out who the callers of the API are. A [Validator] has Keystone check their tokens and caches the results, and
// signs the dashboard's users in and out. [AccessRules] say which calls a token may make. All requests go through package openstack.
//
// A Validator is safe for concurrent use. It returns [ErrInvalid] for a token and [ErrRefused] for a password that Keystone rejects, and
// another error when Keystone cannot be asked. Errors contain neither tokens nor passwords.
package keystone
