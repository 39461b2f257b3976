// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package auth finds out who sent a request. A Method turns credentials into a caller, and a Strategy adds what the API needs to know
// about a method. A new method is one file with a constructor like Keystone. All of them are safe for concurrent use.
package auth
