// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster/conductor"
	"ferrite/internal/config"
	"ferrite/node"
)

func TestTheHelpNamesTheInterfacesThatAreEnabledByDefault(t *testing.T) {
	enabled := conductor.Defaults().Policy.Enabled
	for _, kind := range node.InterfaceKinds {
		o, _ := config.Find("enabled_" + kind + "_interfaces")
		assert.Contains(t, o.Help, "(default: "+strings.Join(enabled[kind], ", ")+")", "correct kinds in internal/config/table.go")
	}
}
