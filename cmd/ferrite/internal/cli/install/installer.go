// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/deploy/instance"
	"ferrite/deploy/instance/answerfile"
)

// installerOptions are the flags of a deployment by an installer.
type installerOptions struct {
	asked      instance.Installer
	answerFile string
	timeout    time.Duration
}

func (o *installerOptions) bind(f *pflag.FlagSet) {
	i := &o.asked
	f.StringVar(&i.Kernel, "installer-kernel", "", "`URL` of the kernel of an installer, which replaces --image")
	f.StringVar(&i.Initrd, "installer-initrd", "", "`URL` of that installer's initrd")
	f.StringVar(&i.Arguments, "installer-args", "", "that kernel's arguments, like inst.ks="+string(answerfile.AnswerURL))
	f.StringVar(&i.ISO, "installer-iso", "", "`URL` of an installer's ISO image, which replaces --image")
	f.StringVar(&o.answerFile, "answer-file", "", "`file` with the installer's answers; beside an ISO image it keeps its name, like ks.cfg")
	f.DurationVar(&o.timeout, "installer-timeout", 0, "how long the installer may take (default: the setting deploy.installer_timeout)")
	f.BoolVar(&i.UntilPowerOff, "until-power-off", false, "the installation is also complete when the installer switches the machine off")
	f.BoolVar(&i.Reinstall, "reinstall", false, "with --image, rebuild nodes that have an instance; with an installer, run it also where the last one has failed")
	cmdutil.Allow(f, &i.Reinstall, cmdutil.Risk{Word: "reinstall", Usage: "overwrite a system that a node has or may have, as --reinstall does"})
	cmdutil.Allow(f, &i.RiskProtectedDisks, cmdutil.Risk{
		Word: "protected-disks", Usage: "run the installer although it ignores the node's skip_block_devices",
	})
}

// read returns the installer with its answer file; nil = no flag asks for one.
func (o *installerOptions) read() (*instance.Installer, error) {
	i := o.asked
	switched := i.UntilPowerOff || i.RiskProtectedDisks
	if cmp.Or(i.Kernel, i.Initrd, i.Arguments, i.ISO, o.answerFile) == "" && o.timeout == 0 && !switched {
		return nil, nil // the deployment is one of an image
	}
	if o.timeout != 0 && o.timeout < time.Second {
		return nil, fmt.Errorf("--installer-timeout is %s: wanted a second or more", o.timeout)
	}
	if i.Timeout = int(o.timeout / time.Second); o.answerFile == "" {
		return &i, nil
	}
	i.AnswerName = filepath.Base(o.answerFile)
	return &i, readFile("--answer-file", o.answerFile, answerfile.MaxSize, func(data []byte) error {
		if i.AnswerFile = data; len(data) == 0 {
			return errors.New("the file is empty")
		}
		return nil
	})
}
