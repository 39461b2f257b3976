// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"testing"
	"time"

	"ferrite/bmc"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func setting(name, value string) string {
	return `{"settings":[{"name":"` + name + `","value":"` + value + `"}]}`
}

func TestBIOSTakesDisplayNames(t *testing.T) {
	t.Parallel()
	r := faulty(t, "supermicro", simredfish.DisplayNames)
	equal(t, "offered", must(r.BIOSSettings(t.Context(), r.n))[1].Allowed, []string{"Enabled", "Disabled"})
	for _, row := range [][2]string{{"Disabled", "Disabled"}, {"1", "Enabled"}} {
		equal(t, row[0], must(r.flow("bios.apply_configuration", setting("LogicalProc", row[0]))).BIOS[1].Value, row[1])
	}
	r.fails("bios.apply_configuration", setting("LogicalProc", "2"), "must be one of Enabled, Disabled")
}

func TestBIOSSettingsAreCheckedBeforeTheReboot(t *testing.T) {
	t.Parallel()
	r := faulty(t, "hpe", simredfish.DropsChanges, impatient)
	must(r.flow("bios.apply_configuration", setting("SystemModelName", "Simulated Server")))
	r.fails("bios.apply_configuration", setting("LogicalProk", "Disabled"), "LogicalProk is not a setting of this BIOS")
	r.fails("bios.apply_configuration", setting("LogicalProc", "Disabled"), "the pending settings have other values for LogicalProc")
	equal(t, "changes, boots", []int{r.bmc.Stats().Mutations, r.host.Condition().Boots}, []int{1, 0})
}

func TestBIOSFindsSettingsThatAreNotLinked(t *testing.T) {
	t.Parallel()
	r := faulty(t, "ami", simredfish.UnlinkedSD)
	equal(t, "value", must(r.flow("bios.apply_configuration", setting("LogicalProc", "Disabled"))).BIOS[1].Value, "Disabled")
}

func TestABIOSPasswordIsAwaitedUntilTheBootHasAppliedIt(t *testing.T) {
	t.Parallel()
	s := newSample(t, "hpe")
	s.cfg.Pause = time.Hour
	must(s.run(edit("Systems/1", `{"Bios":{"@odata.id":"/redfish/v1/B"}}`), edit("B", `{"Attributes":{"AdminPassword":null}}`), edit("B/SD", `{}`)))
	step := spec("bios.apply_configuration", parse(setting("AdminPassword", "xyzzy")))
	wait := must(s.RunStep(t.Context(), bmc.StepCall{Node: s.n, Step: step, Permit: permit})).Learned.Then[1]
	s.n.Paused = &node.Intent{Phased: time.Now()}
	equal(t, "task before the boot", must(s.FollowStep(t.Context(), s.n, wait, "task")).Task, "task")
	must(s.run(edit("B", `{"@Redfish.Settings":{"Time":"later","Messages":[{"MessageId":"Base.1.0.SettingsFailed","RelatedProperties":["/Attributes/AdminPassword"]}]}}`)))
	_, err := s.FollowStep(t.Context(), s.n, wait, "task")
	says(t, err, "The BIOS reports: SettingsFailed /Attributes/AdminPassword")
}

func TestABIOSResetThatStaysPendingFails(t *testing.T) {
	t.Parallel()
	s := newSample(t, "hpe")
	s.cfg.Pause = time.Microsecond
	must(s.run(edit("Systems/1", `{"Bios":{"@odata.id":"/redfish/v1/B"}}`), edit("B", `{"ResetBiosToDefaultsPending":true}`)))
	s.fails("bios.await_settings", `{}`, "is still pending")
}
