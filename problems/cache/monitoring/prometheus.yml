# Scrapes `dsys cache demo --metrics 9464`. A run lasts two minutes, so all is faster than in
# production, where 15s is usual.
global:
  scrape_interval: 1s
  evaluation_interval: 1s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: cache
    static_configs:
      - targets: ["127.0.0.1:9464"]
