// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package login is the commands "ferrite login" and "ferrite logout", which begin and end a session of the company sign-in.
package login
