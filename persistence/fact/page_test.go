// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fact

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite the table of settings in FORMATS.md")

// descriptions has the IDs of related settings, and what they hold.
var descriptions = [][2]string{
	{"cluster_id recovered", "the identity of the cluster, and its last recovery"},
	{"doubt", "the last starts that no running peer confirmed, and the evidence of an older folder"},
	{"teardowns", "the machines that count against [the limit on teardowns](../guides/REFUSALS.md), and whether it has tripped"},
	{"rabbitmq_senders", "the conductors whose settings name RabbitMQ, for which the cursor `rabbitmq` is kept"},
	{"networks", "the Neutron network and project that [each name](../guides/OPENSTACK.md#networks-by-name) has led to"},
	{"formats version-rises", "the [cluster version](../guides/UPGRADE.md#the-cluster-version), and the time at which it rises"},
	{"agreed agreed-added agreed-newer", "the validity of permits, and lists of drivers that earlier releases have left, which are not read"},
	{"cluster_key_rotation join-tokens", "the phase of a key rotation, and the digests and creators of join tokens"},
	{"api-token/", "each [API token](../guides/AUTH.md#api-tokens): its digest, role, creator and last use"},
	{"person/ blocks sign-in-rules", "each [person of the company sign-in](../guides/SIGN-IN.md#what-ferrite-stores) with names, IDs and claims, the blocked ones, and the digest of each conductor's `oidc.roles_file`"},
	{"sign-outs/", "the sessions that each user has [ended](../guides/AUTH.md#signing-out)"},
	{"user-files/", "each conductor's files of users and roles: their paths, keyed digests, and the creators of API tokens whom they lack"},
	{"images", "the catalog of named images, with the first digits of their former checksums, which 0.5.0 drops when it writes"},
	{"baselines baseline/", "the mark of the last change to [baselines](../guides/FIRMWARE.md), and each baseline"},
	{"health health/", "the mark of the last change to any node's [problems](../guides/PROBLEMS.md), and the record of each node, which begins with its format, 1"},
	{"readings/", "when the periodic checks last found nodes unchanged"},
	{"nova/", "the nodes whose power change Nova has missed"},
	{"subnet/", "outages of BMC subnets"},
	{"alive/", "each conductor's last test of a write"},
	{"digest digest-check", "the running digest of the state in its own format 1, which is computed again if stale, and the request that all members measure theirs"},
}

func TestFormatsPageListsTheSettings(t *testing.T) {
	const file, head = "../../docs/development/FORMATS.md", "| name | holds | in a restore |\n"
	table := "|---|---|---|\n"
	var described []Row
	for _, d := range descriptions {
		var fates []string
		for id := range strings.FieldsSeq(d[0]) {
			row, _ := Find(id)
			described = append(described, row)
			fates = append(fates, string(row.Restore))
		}
		table += fmt.Sprintf("| `%s` | %s | %s |\n", strings.ReplaceAll(d[0], " ", "`, `"), d[1], strings.Join(slices.Compact(fates), "; "))
	}
	require.ElementsMatch(t, Settings, described, "each setting needs a description")

	page, err := os.ReadFile(file)
	require.NoError(t, err)
	before, found, _ := strings.Cut(string(page), head)
	if *update {
		require.NoError(t, os.WriteFile(file, []byte(before+head+table), 0o644))
		return
	}
	require.Equal(t, table, found, `run "make golden"`)
}

func TestEverySettingHasAFate(t *testing.T) {
	for _, row := range Settings {
		require.Contains(t, []Fate{Kept, Rewritten, Dropped, Revoked}, row.Restore, row.id)
		require.False(t, row.Restore == Revoked && strings.HasSuffix(row.id, "/"), "a recovery deletes only single records")
	}
}
