// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// This file has the released form of each typed field: the object under its key of driver_internal_info. A new field needs a name here, or
// no store keeps it. A member that cannot be read is zero. Texts are read whole and unchecked, because the store passes sealed ones through.

// members maps the released names to the fields.
func (t *BMCTask) members() map[string]any {
	return map[string]any{
		"step": &t.Step, "task": &t.Path, "booted_at": &t.Booted, "job": &t.Job, "component": &t.Component, "version_before": &t.Before,
		"state": &t.State, "state_since": &t.Since, "messages": &t.Words, "failure": &t.Failure, "seen": &t.Seen, "resource": &t.Resource,
		"staged": &t.Staged, "ended": &t.Ended, "writes_in_boot": &t.InBoot, "same_version": &t.Same,
		"version_wanted": &t.Wanted, "may_reboot": &t.MayReboot, "asks_reboot": &t.AsksReboot, "asks_restart": &t.AsksRestart,
		"restart_type": &t.RestartType, "asks_other": &t.AsksOther, "restarted_at": &t.Restarted, "booting": &t.Booting,
		"boot_ended_at": &t.BootEnded, "boot_unsure": &t.BootUnsure, "deferred": &t.Deferred, "earlier": &t.Earlier,
		"unreadable": &t.Unreadable, "switch_failed": &t.SwitchFailed,
	}
}

func readBMCTask(object map[string]any) (t BMCTask) {
	for name, field := range t.members() {
		switch field := field.(type) {
		case *string:
			*field = Text(object[name])
		case *bool:
			*field = object[name] == true
		case *time.Time:
			*field, _ = time.Parse(time.RFC3339Nano, Text(object[name])) // none = zero
		case *[]BMCTask:
			list, _ := object[name].([]any)
			for _, item := range list {
				earlier, _ := item.(map[string]any)
				*field = append(*field, readBMCTask(earlier))
			}
		}
	}
	return t
}

func (t *BMCTask) object() map[string]any {
	object := map[string]any{}
	for name, field := range t.members() {
		switch field := field.(type) {
		case *string:
			if *field != "" {
				object[name] = *field
			}
		case *bool:
			if *field {
				object[name] = true
			}
		case *time.Time:
			if !field.IsZero() {
				object[name] = field.UTC().Format(time.RFC3339Nano)
			}
		case *[]BMCTask:
			for _, earlier := range *field {
				list, _ := object[name].([]any)
				object[name] = append(list, earlier.object())
			}
		}
	}
	return object
}

func readInstallation(m map[string]any) *Installation {
	return &Installation{
		Kernel: Text(m["kernel"]), Initrd: Text(m["initrd"]), ISO: Text(m["iso"]), Arguments: Text(m["secret_arguments"]), AnswerName: Text(m["answer_name"]),
		Secret: Text(m["secret"]), UntilOff: m["until_power_off"] == true, Fetches: m["fetches_answers"] == true, Timeout: readDuration(m["timeout"]),
		Settle: readDuration(m["settle_time"]), Stage: InstallStage(Text(m["stage"])), From: Text(m["from"]), Failure: Text(m["failure"]),
	}
}

// object gives the secrets names with "secret" in them, so that they are sealed and masked.
func (in *Installation) object() map[string]any {
	object := map[string]any{"until_power_off": in.UntilOff, "fetches_answers": in.Fetches}
	for key, value := range map[string]string{
		"kernel": in.Kernel, "initrd": in.Initrd, "iso": in.ISO, "secret_arguments": in.Arguments, "answer_name": in.AnswerName, "secret": in.Secret,
		"timeout": in.Timeout.String(), "settle_time": in.Settle.String(), "stage": string(in.Stage), "from": in.From, "failure": in.Failure,
	} {
		if value != "" {
			object[key] = value
		}
	}
	return object
}

func readCleanUp(object map[string]any) *CleanUp {
	c := &CleanUp{Ports: object["ports_may_be_bound"] == true, Write: Text(object["unanswered_write"]), Wait: readDuration(object["wait"])}
	c.Since, _ = time.Parse(time.RFC3339, Text(object["since"])) // none = zero
	failed, _ := object["failed"].(map[string]any)
	if len(failed) > 0 {
		c.Failed = map[string]string{}
	}
	for kind, why := range failed {
		c.Failed[kind] = Text(why)
	}
	vifs, _ := object["vifs"].([]any)
	for _, vif := range vifs {
		c.VIFs = append(c.VIFs, Text(vif))
	}
	return c
}

func (c *CleanUp) object() map[string]any {
	object := map[string]any{"since": c.Since.UTC().Format(time.RFC3339)}
	if c.Ports {
		object["ports_may_be_bound"] = true
	}
	if c.Write != "" {
		object["unanswered_write"], object["wait"] = c.Write, c.Wait.String()
	}
	failed, vifs := map[string]any{}, []any{}
	for kind, why := range c.Failed {
		failed[kind] = why
		object["failed"] = failed
	}
	for _, vif := range c.VIFs {
		vifs = append(vifs, vif)
		object["vifs"] = vifs
	}
	return object
}

func readDuration(v any) time.Duration {
	d, _ := time.ParseDuration(Text(v)) // none = zero
	return d
}
