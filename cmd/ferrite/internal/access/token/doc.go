// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package token is the command "ferrite token", which creates, lists, revokes and confirms API tokens.
package token
