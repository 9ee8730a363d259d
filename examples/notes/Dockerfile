FROM scratch
COPY notes /notes
USER 1000
ENTRYPOINT ["/notes"]
