# Scrapes `dsys service demo --metrics 9465`. A run lasts two minutes, so all is faster than in
# production, where 15s is usual.
global:
  scrape_interval: 1s
  evaluation_interval: 1s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: service
    static_configs:
      - targets: ["127.0.0.1:9465"]
