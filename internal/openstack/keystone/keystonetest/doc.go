// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package keystonetest is a small Identity API v3 server for tests: version discovery, password sign-in, a catalog and token
// validation. It is enough for keystoneauth and tempest.
//
// A user's name is its role assignment: "member@blue" is a member of project blue, "admin@system" a system admin. Every user
// has the password [Password]. Project blue has the ID "blue-id". The server is safe for concurrent use.
package keystonetest
