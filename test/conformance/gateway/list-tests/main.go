// Command list-tests prints the names of the tests as JSON, by their level in the GATEWAY-HTTP profile.
package main

import (
	"encoding/json"
	"log"
	"os"

	"sigs.k8s.io/gateway-api/conformance/tests"
	"sigs.k8s.io/gateway-api/conformance/utils/suite"
)

func main() {
	profile := suite.GatewayHTTPConformanceProfile
	all := profile.CoreFeatures.Union(profile.ExtendedFeatures)
	names := map[string][]string{}
	for _, test := range tests.ConformanceTests {
		level := "otherProfiles"
		if profile.CoreFeatures.HasAll(test.Features...) {
			level = "core"
		} else if all.HasAll(test.Features...) {
			level = "extended"
		}
		names[level] = append(names[level], test.ShortName)
	}
	if err := json.NewEncoder(os.Stdout).Encode(names); err != nil {
		log.Fatal(err)
	}
}
