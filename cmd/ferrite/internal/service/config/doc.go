// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package config implements "ferrite config", which shows and checks settings.
package config
