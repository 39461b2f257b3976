// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package person is the command "ferrite person", which lists and blocks the users of the company sign-in.
package person
