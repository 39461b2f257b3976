// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package tokentext makes and reads the text of an API token, "ferrite_NAME_SECRET". The name is in the text, so that anyone who finds a
// token knows which one to revoke.
package tokentext
