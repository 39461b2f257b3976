// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package auth finds out who sent a request. A Method turns credentials into a caller, and a Strategy adds what the API needs to know
// about a method. A new method is one file with a constructor like Keystone. All of them are safe for concurrent use.
//
// # Design
//
// Operators must be able to sign in without a quorum, so a session is signed and not stored (A12). It is a cookie, because browsers cannot
// set headers on a WebSocket. Its HMAC covers the password's hash, so a new password ends it, whereas a JWT would carry that hash to the
// browser. Roles have a file of their own, because htpasswd rewrites a user's line with each new password.
//
// Cross-site requests are refused by Sec-Fetch-Site and Origin (A3). Unlike CSRF tokens, that protects conductors without users, and needs
// no change in programs. Go's http.CrossOriginProtection lets WebSockets pass.
//
// The company sign-in keeps no refresh token, because that would be a secret to rotate for each user, and issuers differ in what a refresh
// tells about groups. The conductor runs the device flow, so the command needs neither the client's secret nor the issuer's settings. The
// issuer sends browsers back to a page that posts the answer, so all cookies stay SameSite=Strict.
package auth
