// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"go/ast"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/rules"
)

// keyLives says of each key of driver_internal_info whether clients see its value, and what a restore does with it (L6).
var keyLives = map[[2]string]string{
	{"shown", "kept"}: `agent_last_heartbeat agent_url agent_verify_ca agent_version allocated_ipmi_terminal_port
		bmc_login_change bmc_login_demand bmc_login_key bmc_login_set_at bmc_unproven_key
		auto_discovered bmc_login_newer_than_file automatic_lessee automatic_lessee_instance bmc_updated_at cinder_attachments
		claimed_media console_session deploy_boot_mode deployment_id detected_deploy_interface displaced_media
		enrolled_in_use firmware_write_wait former_network_data glance_images hardware_manager_version
		installer_drive instance is_next_boot_persistent last_power_state_change original_deploy_interface
		persistent_boot_device pre_created_ports ramdisk_instance ramdisk_network redfish_boot_device
		redfish_instance_secure_boot released_from_use resolved_image restored_at service_left_ramdisk soft_reboot_at
		stale_firmware_tasks volume_instance volumes_deployed volumes_instance_uuid indicators virtual_media`,

	{"masked", "kept"}: `agent_secret_token bmc_unproven_password boot_url_secret ferrite_secret_boots secret_request_digests`,

	{"shown", "forgotten"}: `dhcp_boot_servers self_power_offs`,
}

var (
	internalInfo = regexp.MustCompile(`(^|\.)(DriverInternalInfo|Internal|BootInternal)\b`)
	editsObject  = regexp.MustCompile(`^(node\.)?With(out)?$`)
)

// assignments calls fn with both sides of each assignment and field of a literal.
func assignments(decl ast.Decl, fn func(to, from ast.Expr)) {
	for n := range ast.Preorder(decl) {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			fn(n.Key, n.Value)
		case *ast.AssignStmt:
			for i, from := range n.Rhs {
				fn(n.Lhs[i], from)
			}
		}
	}
}

// internalKeysIn returns the keys that a declaration uses on driver_internal_info, or on a variable that it stores there.
func internalKeysIn(decl ast.Decl) (keys []ast.Expr) {
	variables := map[string]bool{}
	isInfo := func(e ast.Expr) bool {
		text := types.ExprString(e)
		return variables[text] || internalInfo.MatchString(text) && !strings.Contains(text, "[")
	}
	assignments(decl, func(to, from ast.Expr) {
		if name, ok := from.(*ast.Ident); ok && isInfo(to) {
			variables[name.Name] = true
		}
	})

	assignments(decl, func(to, from ast.Expr) {
		if literal, ok := from.(*ast.CompositeLit); ok && isInfo(to) {
			for _, element := range literal.Elts {
				if pair, ok := element.(*ast.KeyValueExpr); ok {
					keys = append(keys, pair.Key)
				}
			}
		}
	})
	for n := range ast.Preorder(decl) {
		if index, ok := n.(*ast.IndexExpr); ok && isInfo(index.X) {
			keys = append(keys, index.Index)
		}
		if call, ok := n.(*ast.CallExpr); ok && editsObject.MatchString(types.ExprString(call.Fun)) && isInfo(call.Args[0]) {
			keys = append(keys, call.Args[1])
		}
	}
	return keys
}

func (s *productSource) internalKeys() []string {
	found := map[string]bool{}
	for _, file := range s.files {
		for _, decl := range file.Decls {
			for _, key := range internalKeysIn(decl) {
				found[s.text(file.Name.Name, key)] = true
			}
		}
	}
	delete(found, "")
	return slices.Sorted(maps.Keys(found))
}

// nodeWithKey returns a node in a state in which it can have a key.
func nodeWithKey(key string) *node.Node {
	n := &node.Node{ProvisionState: node.Active, DriverInternalInfo: map[string]any{key: "sample"}}
	switch key {
	case node.BootServersKey:
		n.DriverInternalInfo[node.RamdiskInstanceKey] = true
	case node.FormerNetworkKey:
		n.ProvisionState = node.ErrorState
	case node.AutomaticLessee:
		n.Lessee = "sample"
	case node.InUseKey:
		n.ProvisionState = node.Manageable
		n.Retired, n.RetiredReason = true, node.InUsePrefix
		n.DriverInternalInfo[key] = true
	}
	return n
}

func TestStoredInternalKeysDeclareTheirLife(t *testing.T) { // L6
	t.Parallel()
	var declared []string
	for life, keys := range keyLives {
		for key := range strings.FieldsSeq(keys) {
			declared = append(declared, key)
			n := nodeWithKey(key)
			value := n.DriverInternalInfo[key]
			restored, err := rules.FromBackup(node.Env{}, n)
			require.NoError(t, err)

			assert.Equal(t, life[0] == "shown", node.Mask(n.InternalInfo())[key] == value, "whether %s is shown", key)
			assert.Equal(t, life[1] == "kept", restored.Node.DriverInternalInfo[key] == value, "whether %s is kept", key)
		}
	}

	asArguments := []string{node.RecordedIndicatorsKey, node.RecordedMediaKey} // the search does not follow calls
	assert.ElementsMatch(t, declared, append(readProductSource(t).internalKeys(), asArguments...),
		"each key of driver_internal_info needs a place in keyLives: decide what a restore must do with it")
}
