# .gitlab-ci.yml: findings become a test report of the merge request. The image is that of the Dockerfile here; GitLab starts a shell in it,
# so its entrypoint has to go.
canaries:
  stage: test
  image:
    name: $CI_REGISTRY_IMAGE/coalmine
    entrypoint: [""]
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
      changes: [deploy/**/*, .coalmine.yaml]
  script:
    - coalmine check --output junit --fail-on warning deploy/ > coalmine.xml
    - coalmine test --output junit --require-expect deploy/ > coalmine-test.xml
  artifacts:
    when: always
    reports:
      junit: [coalmine.xml, coalmine-test.xml]
