// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/host/doctor"
)

func TestEachConductorsFileOfRolesIsNamed(t *testing.T) {
	files := []client.UserFile{{Setting: "roles_file", Differs: true, Unknown: []string{"c5"}, Copies: []client.UserFileCopy{
		{Conductor: "c2", Path: "/etc/roles", Entries: 2, Variant: 1},
		{Conductor: "c1", Path: "/etc/roles", Entries: 2, Variant: 1},
		{Conductor: "c3", Entries: 1, Variant: 2},
		{Conductor: "c4", Path: "/joined/roles", Variant: 3},
	}}}
	findings := userFileFindings(files)
	require.Len(t, findings, 1)
	assert.Equal(t, doctor.Warn, findings[0].Status)
	assert.Equal(t, "it differs between conductors: /etc/roles (variant 1, 2 lines) on c[1-2]; "+
		"not set, so every user is an admin on c3; /joined/roles cannot be used on c4; not known for c5", findings[0].Found)

	files[0].Differs = false
	files[0].Copies = files[0].Copies[:1]
	assert.Equal(t, doctor.OK, userFileFindings(files)[0].Status)

	files[0].Unknown = nil
	assert.Empty(t, userFileFindings(files), "a conductor that is alone")
}
