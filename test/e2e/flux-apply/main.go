// Applies the manifests on standard input with Flux's applier, in the cluster of the kubeconfig in its argument.
// Like kustomize-controller, it dry-runs all objects, applies them, and then deletes those of the previous commit that are gone.
//
//	flux-apply [-force] KUBECONFIG [PREVIOUS-MANIFESTS]
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func newManager(kubeconfig string) *ssa.ResourceManager {
	config := must(clientcmd.BuildConfigFromFlags("", kubeconfig))
	config.QPS = -1
	config.WarningHandler = rest.NewWarningWriter(os.Stdout, rest.WarningWriterOptions{Deduplicate: true})
	kube := must(client.New(config, client.Options{}))
	poller := polling.NewStatusPoller(kube, kube.RESTMapper(), polling.Options{})
	owner := ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"}
	manager := ssa.NewResourceManager(kube, poller, owner)
	manager.SetConcurrency(4)
	return manager
}

func staleObjects(previous []*unstructured.Unstructured, applied *ssa.ChangeSet) []*unstructured.Unstructured {
	kept := applied.ToMap()
	var stale []*unstructured.Unstructured
	for _, object := range previous {
		if _, isKept := kept[utils.FmtUnstructured(object)]; !isKept {
			stale = append(stale, object)
		}
	}
	return stale
}

func main() {
	log.SetFlags(0)
	options := ssa.DefaultApplyOptions()
	flag.BoolVar(&options.Force, "force", false, "recreate objects whose immutable fields change, as spec.force does")
	flag.Parse()
	ctx := context.Background()
	manager := newManager(flag.Arg(0))
	applied := must(manager.ApplyAllStaged(ctx, must(utils.ReadObjects(os.Stdin)), options))
	fmt.Println(applied)
	if flag.NArg() > 1 {
		previous := must(utils.ReadObjects(must(os.Open(flag.Arg(1)))))
		fmt.Println(must(manager.DeleteAll(ctx, staleObjects(previous, applied), ssa.DefaultDeleteOptions())))
	}
}
