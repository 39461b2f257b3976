// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ssotest runs an OpenID Connect issuer on loopback for the length of a test. It checks secrets, redirect addresses and PKCE as
// real issuers do, and can be given their quirks. It shows no pages: every sign-in is that of one user.
package ssotest
