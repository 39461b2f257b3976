// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"errors"

	"ferrite/bmc"
)

func asBMC(err error, to **bmc.Error) bool { return errors.As(err, to) }
