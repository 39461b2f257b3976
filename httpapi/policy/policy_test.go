// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite docs/reference/policy.md")

func TestDocument(t *testing.T) {
	var b strings.Builder
	b.WriteString(`# Access policy

Generated from ` + "`httpapi/policy/table.go` by `make golden`" + `. Each row gives the least role that an action needs: on the system, in the project that owns the
resource, or in the project that leases it. The last column says where the role service is enough. See [AUTH.md](../guides/AUTH.md).

| rule | system | owner | lessee | service |
|---|---|---|---|---|
`)
	for _, r := range Rules {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s |\n", r.Name, r.System, r.Owner, r.Lessee, r.Service)
	}
	b.WriteString(`
## With policy files

Ferrite's own rules follow Ironic's. A caller whom the files refuse a rule of the second column is refused. A caller who gets a rule of the third
from the files is allowed, if it passes all of the second. Without a node, the system scope must pass them for every resource.

| rule | needs | comes with |
|---|---|---|
`)
	for _, r := range Rules {
		if f := followers[r.Name]; f.needs != nil || f.gains != nil {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", r.Name, strings.Join(f.needs, ", "), strings.Join(f.gains, ", "))
		}
	}
	if *update {
		require.NoError(t, os.WriteFile("../../docs/reference/policy.md", []byte(b.String()), 0o600))
	}
	page, err := os.ReadFile("../../docs/reference/policy.md")
	require.NoError(t, err)
	assert.Equal(t, b.String(), string(page), "run make golden")
}

// The API takes shortcuts that rely on these properties.
func TestEveryRule(t *testing.T) {
	assert.Len(t, byName, len(Rules), "names are unique")
	for _, r := range Rules {
		assert.True(t, r.Allows(SystemAdmin(), Target{}), r.Name)
		assert.False(t, r.Allows(Principal{System: true}, Target{}), "%s without a role", r.Name)
		assert.False(t, r.Allows(Principal{Role: Admin, Service: true}, Target{}), "%s without a scope", r.Name)
		assert.False(t, r.Allows(Principal{Role: Admin, Service: true, Project: "c"}, Target{"a", "b"}), "%s for a third project", r.Name)
		assert.True(t, r.Lessee == None || r.Owner != None && r.Owner <= r.Lessee, "%s: an owner may do what a lessee may", r.Name)
	}
	for verb := range Verbs {
		_, ok := Find(verb)
		assert.True(t, ok, verb)
	}
}

func TestRoleNames(t *testing.T) {
	assert.Equal(t, Principal{Role: Member, Service: true}, Principal{}.WithRoles("Member", "service", "reader", "swift_admin"))
	assert.Zero(t, Principal{}.WithRoles("operator", "baremetal_admin"))
}

func TestAssignments(t *testing.T) {
	a, err := ParseAssignments("# staff\r\n ann : Admin # on call\r\n\nbob:operator\n*:reader")
	require.NoError(t, err)
	assert.Equal(t, Assignments{"ann": Admin, "bob": Member, "*": Reader}, a)
	for text, want := range map[string]string{
		"": "found no user", "hunter2": "line 1 has no user", "\nann:hunter2": `line 2 gives "ann" an unknown role`,
		"a:reader\na:admin": `line 2 lists "a" again`,
	} {
		_, err := ParseAssignments(text)
		require.ErrorContains(t, err, want)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}
