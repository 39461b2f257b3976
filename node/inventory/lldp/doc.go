// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package lldp decodes what an agent's network interfaces have received from their switches. It skips what is malformed.
package lldp
