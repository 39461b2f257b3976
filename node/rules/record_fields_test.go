// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// fieldLife says whether a change of a field alone moves the ETag (P7), and what a restore does with it (L6).
type fieldLife struct{ sight, restore string }

// fieldLives has no default. A field is "settled" if every commit works it out from others, or ends it with its reason.
var fieldLives = map[fieldLife]string{
	{"shown", "kept"}: `UUID Name Driver DriverInfo Properties InstanceInfo Extra NetworkData InstanceUUID InstanceName
		ChassisUUID ResourceClass ConductorGroup Description PlacedOwner Lessee Shard ParentNode
		AutomatedClean Traits Interfaces Maintenance MaintenanceReason Fault Protected ProtectedReason
		Retired RetiredReason DisablePowerOff PowerState ProvisionState TargetProvisionState LastError
		DriverInternalInfo BootMode SecureBoot Health ConsoleEnabled CleanStep DeployStep ServiceStep
		RaidConfig TargetRaidConfig AllocationUUID CreatedAt ProvisionUpdatedAt InspectionStartedAt
		InspectionFinishedAt Guard Installer`,

	{"shown", "forgotten"}: `TargetPowerState KeptOff`, // of KeptOff, only that the machine may be cut

	{"inner", "kept"}: `Unproven ConsoleWanted ConsoleError UpdatedAt Owner Paused Refused Resolved Shared MayGoOffTill
		TimelineSeq Outer Fenced Quarantined Unread Suspect Reinstalls ProvisionalDeploy ErrorNote Machine
		SSH Newcomer ShownInfo Hardware StoredSteps Rev Created AgentStart OffWithParent ErrorSince RenamedAt`,

	{"inner", "forgotten"}: `Intent SyncFails Overdue Doubted Check WantedPower Undo`,

	{"inner", "settled"}: `WasAvailable Unwatched Marks StoredHolds ErrorCause GuardWarning Standby Copies`,

	{"shown", "settled"}: `OpenCleanUp`,
}

// situations has a node for each field that an idle, active one cannot have.
var situations = map[string]node.Node{
	"Check":      {ProvisionState: node.DeployHold, Paused: &node.Intent{}},
	"Paused":     {ProvisionState: node.DeployHold},
	"Doubted":    {ProvisionState: node.Active, Unread: true},
	"Reinstalls": {ProvisionState: node.DeployFailed},
	"Suspect":    {ProvisionState: node.Active, Maintenance: true},
	"ErrorSince": {ProvisionState: node.Active, LastError: "x"},
	"ErrorNote":  {ProvisionState: node.Active, LastError: "x"},
}

// setSample gives a value something other than zero.
func setSample(v reflect.Value) {
	switch v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(time.Unix(1e9, 0)))
		return
	case node.PowerState:
		v.SetString(string(node.PowerOn))
		return
	case node.State:
		v.SetString(string(node.Manageable))
		return
	}

	switch kind := v.Kind(); {
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString("sample")
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("key"), reflect.ValueOf("sample"))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			setSample(field)
		}
	}
}

func observeLife(t *testing.T, name string) fieldLife {
	field := func(n *node.Node) reflect.Value { return reflect.ValueOf(n).Elem().FieldByName(name) }
	plain := &node.Node{ProvisionState: node.Active}
	if other, ok := situations[name]; ok {
		plain = &other
	}
	n := plain.Clone()
	setSample(field(n))
	require.False(t, field(n).IsZero(), "teach setSample the type of %s", name)

	life := fieldLife{"inner", "kept"}
	if outerChanged(plain, n) {
		life.sight = "shown"
	}

	restored, err := FromBackup(node.Env{}, n)
	require.NoError(t, err, name)
	committed, err := (&step{old: n, n: n.Clone()}).commit()
	require.NoError(t, err, name)
	switch after := field(restored.Node).Interface(); {
	case reflect.DeepEqual(after, field(n).Interface()):
	case reflect.DeepEqual(after, field(committed.Node).Interface()):
		life.restore = "settled"
	default:
		life.restore = "forgotten"
	}
	return life
}

func TestEveryFieldOfANodeDeclaresItsLife(t *testing.T) { // L6, P7
	var declared, fields []string
	for _, names := range fieldLives {
		declared = append(declared, strings.Fields(names)...)
	}

	for field := range reflect.TypeFor[node.Node]().Fields() {
		fields = append(fields, field.Name)
		life := observeLife(t, field.Name)
		if !slices.Contains(strings.Fields(fieldLives[life]), field.Name) {
			t.Errorf("%s is %v: say so in fieldLives, or change core_visible.go or hold_restore.go", field.Name, life)
		}
	}
	assert.Len(t, declared, len(fields))
}
