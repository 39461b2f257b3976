// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package keystone speaks the two calls of OpenStack's Identity API v3 that a service needs: sign in, and validate a token.
//
// [Login] builds the request for a token. A [Validator] checks the tokens of API clients and caches the results; it is safe for
// concurrent use. It returns [ErrInvalid] for a token that Keystone rejects and another error when Keystone cannot be asked.
// Errors contain neither tokens nor passwords.
package keystone
