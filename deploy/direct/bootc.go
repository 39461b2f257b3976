// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"strings"

	"ferrite/bmc"
	"ferrite/deploy/configdrive"
	"ferrite/node"
)

const (
	bootcStep = "execute_bootc_install"
	bootcLUKS = "bootc_tpm2_luks"
)

type bootcDeploy struct{ customDeploy }

// ValidateImage requires a container reference, and options that the agent can read.
func (d bootcDeploy) ValidateImage(n *node.Node) error {
	_, err := bootcCall(bmc.StepCall{Node: withoutStoredDrive(n)})
	return cmp.Or(err, d.validateInstall(n), checkWholeDisk(n))
}

// RunStep fills in the arguments of the installation.
func (d bootcDeploy) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if c.Step.Step != bootcStep {
		return d.runner.RunStep(ctx, c)
	}
	return d.runStep(ctx, c, func(_ context.Context, c bmc.StepCall) (bmc.StepCall, error) { return bootcCall(c) })
}

// bootcCall completes the user's arguments from the node. It makes bootc_tpm2_luks a boolean: the agent would encrypt for the string "False".
func bootcCall(c bmc.StepCall) (bmc.StepCall, error) {
	n, info := c.Node, c.Node.InstanceInfo
	for _, key := range []string{"bootc_authorized_keys", "image_pull_secret"} {
		if _, ok := info[key].(string); !ok && info[key] != nil {
			return c, fmt.Errorf("%s of instance_info is not a string: wanted one", key)
		}
	}
	if v := info[bootcLUKS]; v != nil {
		encrypt, err := strconv.ParseBool(fmt.Sprint(v))
		if err != nil {
			return c, fmt.Errorf("%s of instance_info is %.40q: wanted true or false", bootcLUKS, fmt.Sprint(v))
		}
		c.Node = n.Clone()
		c.Node.InstanceInfo = node.With(info, bootcLUKS, encrypt)
	}
	source := cmp.Or(str(c.Step.Args, "image_source"), str(info, "image_source"))
	if registryHost(source) == "" {
		return c, errors.New("image_source names no container: wanted one like oci://registry.example/os/base:9, with any login in image_pull_secret")
	}
	args := map[string]any{"image_source": source, "configdrive": nil, "oci_pull_secret": nil}
	if registryHost(source) == registryHost(str(info, "image_source")) {
		args["oci_pull_secret"] = pullSecret(n)
	}
	drive, err := configdrive.Pack(info["configdrive"], configdrive.Node{UUID: n.UUID, Name: n.Name})
	if drive != "" {
		args["configdrive"] = drive
	}
	maps.Copy(args, c.Step.Args)
	c.Step.Args = args
	return c, err
}

// registryHost is the host of a container reference; "" = podman could not pull it.
func registryHost(source string) string {
	u, err := url.Parse(source)
	if err != nil || u.Scheme != "oci" || u.User != nil {
		return ""
	}
	return u.Host
}

// pullSecret is the registry login in its wire form, or nil. Older agents decode it once and hand it to podman, which wants base64 again.
func pullSecret(n *node.Node) any {
	secret := cmp.Or(str(n.InstanceInfo, "image_pull_secret"), str(n.DriverInfo, "image_pull_secret"))
	if secret == "" {
		return nil
	}
	if strings.Contains(secret, ":") {
		secret = base64.StdEncoding.EncodeToString([]byte(secret))
	}
	return base64.StdEncoding.EncodeToString([]byte(secret))
}
