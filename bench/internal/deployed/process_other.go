// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !linux

package deployed

import (
	"errors"
	"os/exec"
	"time"
)

func tieToParent(*exec.Cmd) error { return errors.New("measuring other processes needs Linux") }

func (*process) cpu() time.Duration { return 0 }
