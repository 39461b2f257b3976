// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"time"

	"github.com/prometheus/common/model"
)

// ageFlag is a duration that may also be given in days or weeks.
type ageFlag time.Duration

// Set implements pflag.Value.
func (a *ageFlag) Set(text string) error {
	if d, err := time.ParseDuration(text); err == nil {
		*a = ageFlag(d)
		return nil
	}
	d, err := model.ParseDuration(text)
	if err != nil {
		return errors.New("wanted a duration like 90m, 1d12h or 2w")
	}
	*a = ageFlag(d)
	return nil
}

// String implements pflag.Value.
func (a *ageFlag) String() string {
	if *a == 0 {
		return "0" // keeps the default out of the help
	}
	return time.Duration(*a).String()
}

// Type implements pflag.Value.
func (*ageFlag) Type() string { return "duration" }
