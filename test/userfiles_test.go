// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/slow"
)

func TestDoctorNamesTheStaleUsersOfAJoinedConductor(t *testing.T) { // A11
	slow.Test(t, "it needs htpasswd and three conductors")
	t.Parallel()
	f := initCluster(t, "127.35.7.", "[1-2]")
	f.await("", "htpasswd -bB c1/htpasswd leaver secret && echo leaver:reader >>c1/roles && cp c1/htpasswd c1/roles c2/")
	f.serve("c1")
	f.serve("c2")
	join := strings.Fields(f.await("ferrite serve --join https://", "ferrite cluster token 2>/dev/null"))[1:]
	run(t, append(join, "--name", "c3", "--advertise-address", f.net+"3", "--data-dir", filepath.Join(f.dir, "data3"))...)
	f.await(threeVoters, "ferrite cluster members")

	const doctor = "ferrite doctor --no-probe --config c1/ferrite.yaml -o json; true"
	joined := filepath.Join(f.dir, "data3", "joined", "htpasswd")
	assert.NotContains(t, f.await(joined+" on c3", doctor), "differs between")

	leaver := "FERRITE_API_USER=leaver FERRITE_API_PASSWORD=secret ferrite node list --api https://" + f.at(3, f.api)
	f.await("", "htpasswd -D c1/htpasswd leaver && cp c1/htpasswd c2/")
	f.await("", leaver)
	f.await(joined+" (variant 2, 2 lines) on c3", doctor)
	f.await("users or roles differ between conductors", "unset FERRITE_API_USER FERRITE_API_PASSWORD; "+doctor)

	f.await("", "cat c1/htpasswd > data3/joined/htpasswd")
	f.await(joined+" on c3", doctor)
	f.await("password", "! "+leaver)
}
