# A rebuild spares a data disk, and an undeployed machine can be deployed again. This runs in the demo, before rack 7 is retired.
curl -s -o /dev/null -X PUT http://127.0.0.1:6231/bmcs/130/agent \
  -d '{"drives":[{"name":"/dev/sda","size":10737418240,"serial":"ROOT"},{"name":"/dev/sdb","size":107374182400,"serial":"DATA"}]}'
ferrite node provision manage r07n11 --wait
ferrite node inspect r07n11 --wait
ferrite node provision provide r07n11 --wait
ferrite node deploy r07n11 --image tiny --wait
ferrite node rebuild r07n11 --image tiny --dry-run
ferrite node rebuild r07n11 --image tiny --wait
ferrite node undeploy r07n02 --wait
ferrite node deploy r07n02 --image tiny --wait
