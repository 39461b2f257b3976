// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
)

func TestDoctorExaminesItsOwnConductorOfAList(t *testing.T) {
	s, err := config.Read(pflag.NewFlagSet("", pflag.ContinueOnError), []string{"FERRITE_API_LISTEN=127.0.0.3:6385"})
	require.NoError(t, err)
	for given, want := range map[string]string{
		"http://127.0.0.1:6385,http://127.0.0.3:6385": "127.0.0.3:6385",
		"http://127.0.0.1:6385":                       "127.0.0.1:6385",
	} {
		target, err := newAPITarget(&apiFlags{url: given}, s)
		require.NoError(t, err)
		require.Equal(t, want, target.base.Host, given)
	}
}
