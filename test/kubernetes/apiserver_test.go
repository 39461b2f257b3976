// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kubernetes

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
	"ferrite/internal/testkit/testwait"
)

// patience bounds each wait.
const patience = 3 * time.Minute

// run returns the output of a command that must succeed.
func run(t *testing.T, name string, args ...string) string {
	t.Helper()
	var problems strings.Builder
	c := exec.CommandContext(t.Context(), name, args...)
	c.Stderr = &problems
	out, err := c.Output()
	require.NoError(t, err, "%s %v: %s%s", name, args, out, &problems)
	return string(out)
}

// start runs a program with exactly this environment, until it is stopped or the test ends.
func start(t *testing.T, label string, env []string, command ...string) *launch.Process {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = append([]string{}, env...)
	return launchtest.Start(t, label, cmd, 4000)
}

// apiServer is a kube-apiserver without nodes or controllers.
type apiServer struct {
	t     *testing.T
	flags []string // of kubectl
	stop  func()
}

func startAPIServer(t *testing.T) *apiServer {
	t.Helper()
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	run(t, "openssl", "genrsa", "-out", in("accounts.key"), "2048")
	require.NoError(t, os.WriteFile(in("tokens"), []byte("test,admin,admin,system:masters\n"), 0o600))
	etcd := start(t, "etcd", nil, "etcd", "--data-dir", in("etcd"))
	server := start(t, "kube-apiserver", nil, "kube-apiserver", "--etcd-servers", "http://127.0.0.1:2379", "--cert-dir", dir,
		"--bind-address", "127.0.0.1", "--advertise-address", "192.0.2.1", "--endpoint-reconciler-type", "none", "--service-cluster-ip-range", "10.96.0.0/16",
		"--token-auth-file", in("tokens"), "--service-account-issuer", "https://localhost", "--service-account-key-file", in("accounts.key"),
		"--service-account-signing-key-file", in("accounts.key"))
	a := &apiServer{t: t, stop: func() { server.Kill(); etcd.Kill() }, flags: []string{
		"--kubeconfig", os.DevNull, "--cache-dir", in("cache"), "--server", "https://127.0.0.1:6443", "--certificate-authority", in("apiserver.crt"),
		"--token", "test", "--warnings-as-errors",
	}}
	testwait.Within(t, patience, "the API server to be ready", func() bool {
		time.Sleep(time.Second)
		return exec.CommandContext(t.Context(), "kubectl", append(a.flags, "get", "--raw", "/readyz")...).Run() == nil
	})
	return a
}

func (a *apiServer) kubectl(args ...string) string {
	a.t.Helper()
	return run(a.t, "kubectl", append(append([]string{}, a.flags...), args...)...)
}

// objects is what the API server has stored in a namespace.
type objects struct {
	set      statefulSet
	services map[string]service
	files    map[string]map[string]string // of ConfigMaps and Secrets, by their names
}

type statefulSet struct {
	Name                      string `json:"-"`
	Replicas, MinReadySeconds int
	ServiceName               string
	PodManagementPolicy       string
	VolumeClaimTemplates      []struct{ Metadata struct{ Name string } }
	Template                  struct{ Spec podSpec }
}

type podSpec struct {
	TerminationGracePeriodSeconds int
	SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup int }
	Containers                    []container
	Volumes                       []struct {
		Name      string
		EmptyDir  *struct{}
		Projected *struct {
			DefaultMode os.FileMode
			Sources     []map[string]struct{ Name string }
		}
	}
}

type container struct {
	Command, Args []string
	Env           []struct {
		Name, Value string
		ValueFrom   *struct{ FieldRef struct{ FieldPath string } }
	}
	EnvFrom []struct{ ConfigMapRef struct{ Name string } }
	Ports   []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts                                []struct{ Name, MountPath string }
	StartupProbe, LivenessProbe, ReadinessProbe probe
	Lifecycle                                   struct {
		PreStop struct{ Sleep struct{ Seconds int } }
	}
}

type probe struct {
	HTTPGet                                         struct{ Path, Port, Scheme string }
	PeriodSeconds, TimeoutSeconds, FailureThreshold int
}

type service struct {
	LoadBalancerIP, ClusterIP string
	PublishNotReadyAddresses  bool
	Ports                     []struct {
		Port       int
		TargetPort string
	}
}

func (a *apiServer) read(namespace string) objects {
	a.t.Helper()
	var list struct {
		Items []struct {
			Kind       string
			Metadata   struct{ Name string }
			Spec, Data json.RawMessage
		}
	}
	require.NoError(a.t, json.Unmarshal([]byte(a.kubectl("get", "-n", namespace, "-o", "json", "statefulsets,services,configmaps,secrets")), &list))
	o := objects{services: map[string]service{}, files: map[string]map[string]string{}}
	for _, item := range list.Items {
		files := map[string]string{}
		switch name := item.Metadata.Name; item.Kind {
		case "StatefulSet":
			require.NoError(a.t, json.Unmarshal(item.Spec, &o.set))
			o.set.Name = name
		case "Service":
			var s service
			require.NoError(a.t, json.Unmarshal(item.Spec, &s))
			o.services[name] = s
		case "ConfigMap":
			require.NoError(a.t, json.Unmarshal(item.Data, &files))
			o.files[name] = files
		case "Secret":
			var decoded map[string][]byte
			require.NoError(a.t, json.Unmarshal(item.Data, &decoded))
			for key, data := range decoded {
				files[key] = string(data)
			}
			o.files[name] = files
		}
	}
	return o
}
