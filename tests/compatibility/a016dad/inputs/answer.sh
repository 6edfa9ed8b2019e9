# A node that gives every event the same answer.
while read -r event; do echo "$ANSWER"; done
