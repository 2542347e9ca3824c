name: shop
x-common: &common
  image: "store:${TAG:-${OTHER-1}}"
  restart: on-failure:3
services:
  db:
    <<: *common
    container_name: first
    command: sh -c 'exec "$$0"' a\ b
    env_file: [.env, {path: none, required: false}]
    environment: {A: 010, B: , C: "${TAG:+é\u00e9}"}
    volumes: ["data:/data:nocopy", ./conf:/conf:ro, {type: tmpfs, target: /t}]
    secrets: [key]
    networks: {back: {ipv4_address: 10.5.0.2, aliases: [store]}}
    healthcheck: {test: [CMD-SHELL, "true"], interval: 1m1.5s, retries: 3}
  api:
    build: .
    links: ["db:sql"]
    depends_on: {db: {condition: service_healthy}}
    deploy: {replicas: 2}
    extra_hosts: ["old=10.5.0.9"]
    tmpfs: /run:size=1m
  tool: {extends: api, profiles: [tools], hostname: box, cap_add: [ALL]}
volumes: {data: }
secrets: {key: {file: ./key}}
networks: {back: {ipam: {config: [{subnet: 10.5.0.0/24}]}}}
#.env
export TAG="2\n$OTHER" # a comment
COMPOSE_PROFILES='tools'
