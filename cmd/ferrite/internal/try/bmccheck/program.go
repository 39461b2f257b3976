// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"context"
	"errors"
	"path/filepath"

	"ferrite/bmc/plugin"
	"ferrite/node"
)

// runProgram checks a driver program. It is usable only if nothing has failed.
func runProgram(ctx context.Context, o Options) ([]Protocol, error) {
	check, err := plugin.NewCheck(o.Program, &node.Node{UUID: NodeName, DriverInfo: o.DriverInfo}, o.ProgramLog)
	if err != nil {
		return nil, err
	}
	defer func() { _ = check.Close() }() // the findings say how it has ended

	report := Protocol{Driver: filepath.Base(o.Program), Usable: true}
	works := func(name string, read func(context.Context) (string, error)) bool {
		found, err := try(ctx, programFeature(name, read), o.Timeout/featureShare)
		report.Findings = append(report.Findings, found)
		report.Usable = report.Usable && err == nil
		return err == nil
	}
	if works("greeting", check.Greet) {
		if works("power state", check.Power) { // any failure may have been a refused login (B1)
			works("boot device", check.Boot)
			works("unknown key", check.UnknownKey)
		}
		works("end of input", check.Exit)
	}

	untried := Finding{Feature: "commands", Result: NotTried, Detail: "set_power and set_boot must check their deadline"}
	report.Findings = append(report.Findings, untried)
	report.Requests = check.Calls
	return []Protocol{report}, nil
}

func programFeature(name string, read func(context.Context) (string, error)) feature {
	return feature{name, func(ctx context.Context) (Finding, error) {
		detail, err := read(ctx)
		if errors.Is(err, plugin.ErrUnsupported) {
			return Finding{Result: Absent}, nil
		}
		return Finding{Result: Works, Detail: detail}, err
	}}
}
